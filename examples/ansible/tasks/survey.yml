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

# Managers are given the keys, so a worker's own word must not make it one.
- name: Refuse a worker that says it is a manager
  when: "'workers' in group_names"
  ansible.builtin.assert:
    that: waggle_node.role != 'manager' and not waggle_node.has_leader
    fail_msg: This machine is listed as a worker, but says that it is a manager. If "docker node ls" agrees, demote it or move it out of [workers].
    quiet: true
