---
- name: Unlock with the saved keys
  ansible.builtin.import_tasks: unlock.yml

# Managers that have just started need an election. The survey gives the verdict.
- name: Wait for a leader
  when: waggle_node.role == 'manager' and not waggle_node.has_leader
  ansible.builtin.command: timeout 20 {{ docker }} node ls
  register: leader
  until: leader.rc == 0 or 'needs to be unlocked' in leader.stderr
  retries: 6
  changed_when: false
  failed_when: false

- name: Survey the running nodes
  ansible.builtin.import_tasks: survey.yml

- name: Create the swarm if no machine has one
  when: not swarms
  vars:
    founders: "{{ groups.all | reject('in', groups.workers | default([])) }}"
  block:
    - name: Refuse to risk a second swarm
      ansible.builtin.assert:
        that:
          - nodes | selectattr('state', 'eq', 'inactive') | length == groups.all | length
          - founders | length > 0
        fail_msg: >-
          No swarm is created until each machine of the inventory says that it is in none, and one is no worker.
          Leave out --limit, or add a manager to it. Found: {{ nodes | items2dict('host', 'state') }}
        quiet: true

    - name: Run the doctor
      ansible.builtin.import_tasks: doctor.yml

    # Its output has a join token.
    - name: Create the swarm
      when: inventory_hostname == founders[0]
      ansible.builtin.shell: "{{ docker }} swarm init --advertise-addr {{ address | quote }} >/dev/null"
      changed_when: true

    # Only in a new swarm, so that a later choice holds.
    - name: Let the nodes remove unused images
      when: inventory_hostname == founders[0]
      ansible.builtin.command: waggle settings --data-dir {{ waggle_node.socket | dirname | quote }} cleanup=on
      register: cleanup
      until: cleanup.rc == 0
      changed_when: true

    - name: Survey the new swarm
      ansible.builtin.import_tasks: survey.yml

- name: Require a leader
  ansible.builtin.assert:
    that: nodes | selectattr('has_leader') | length > 0
    fail_msg: >-
      The swarm exists, but no manager in this run has a leader: {{ members | items2dict('host', 'state') }}.
      List a manager, or see what "docker info" says on one. Locked ones need their key in {{ swarm_key_dir }}/unlock-key.
    quiet: true

- name: Read the unlock key, and turn autolock on if asked
  when: inventory_hostname == manager.host
  ansible.builtin.shell: |
    set -e
    on=$({{ docker }} info -f '{{ "{{" }}.Swarm.Cluster.Spec.EncryptionConfig.AutoLockManagers}}')
    if [ "$on" != true ]; then
      {{ autolock | default(false) | bool | lower }} || exit 0
      {{ docker }} swarm update --autolock >/dev/null
      echo on
    fi
    {{ docker }} swarm unlock-key -q
  register: unlock_key
  until: unlock_key.rc == 0
  changed_when: "'on' in unlock_key.stdout_lines"
  no_log: true

- name: Keep the unlock key
  ansible.builtin.import_tasks: keep.yml
  vars:
    file: unlock-key
    secrets: "{{ unlock_key.stdout_lines | default([]) | select('match', 'SWMKEY') }}"

- name: Unlock with the current key
  ansible.builtin.import_tasks: unlock.yml
