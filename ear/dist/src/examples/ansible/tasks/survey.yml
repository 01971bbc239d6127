---
- name: Survey the machine
  ansible.builtin.script: survey {{ cache }}
  register: survey
  changed_when: false

- name: Keep the survey
  ansible.builtin.set_fact:
    waggle_node: "{{ survey.stdout_lines | last | from_json | combine({'host': inventory_hostname}) }}"

- name: Refuse machines of two swarms
  ansible.builtin.assert:
    that: swarms | length < 2
    fail_msg: >-
      The machines are in different swarms: {{ members | items2dict('host', 'swarm') }}.
      List only those of one swarm, or run "docker swarm leave --force" on the others.
    quiet: true
