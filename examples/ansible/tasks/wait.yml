---
- name: Wait until the node is active
  ansible.builtin.command: timeout 30 {{ docker }} info -f '{{ "{{with .Swarm}}{{.LocalNodeState}} {{.NodeID}} {{.Error}} {{.Warnings}}{{end}}" }}'
  register: own
  until: own.stdout is match('active ')
  retries: 60
  changed_when: false

- name: Wait until the swarm has the node as Ready
  delegate_to: "{{ manager.host }}"
  ansible.builtin.command: timeout 30 {{ docker_of_manager }} node ls -f id={{ own.stdout.split()[1] }}
  register: row
  until: "' Ready ' in row.stdout and ' Unreachable ' not in row.stdout"
  retries: 60
  changed_when: false
