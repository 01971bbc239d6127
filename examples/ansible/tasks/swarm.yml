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

- name: Refuse to risk a second swarm
  when: not swarms
  ansible.builtin.assert:
    that:
      - newcomers | length == groups.all | length
      - founders | length > 0
    fail_msg: >-
      No swarm is created until each machine of the inventory says that it is in none, and one is no worker.
      Leave out --limit, or add a manager to it. Found: {{ nodes | items2dict('host', 'state') }}
    quiet: true

- name: Require a leader
  when: swarms | length > 0
  ansible.builtin.assert:
    that: nodes | selectattr('has_leader') | length > 0
    fail_msg: >-
      The swarm exists, but no manager in this run has a leader: {{ members | items2dict('host', 'state') }}.
      List a manager, or see what "docker info" says on one. Locked ones need their key in {{ swarm_key_dir }}/unlock-key.
    quiet: true

- name: Check the addresses and the paths
  ansible.builtin.import_tasks: network.yml

- name: Create the swarm if no machine has one
  when: not swarms
  block:
    # Its output has a join token.
    - name: Create the swarm
      when: inventory_hostname == founders[0]
      ansible.builtin.shell: |
        touch {{ cache }}/new-swarm
        {{ docker }} swarm init --advertise-addr {{ waggle_addresses.advertise | quote }} >/dev/null || { rm {{ cache }}/new-swarm; exit 1; }
      changed_when: true

    - name: Warn of networks in clear text
      when: not waggle_node.wireguard
      ansible.builtin.debug:
        msg: WireGuard does not work here, so the swarm's networks are not encrypted. See "Encryption" in reference/networking.md.

# Only in a new swarm, so that a later choice holds. Packages up to 0.4 have no encrypt.
- name: Turn on clean-up and encryption in a new swarm
  when: not swarms or waggle_node.role == 'manager'
  ansible.builtin.shell:
    cmd: |
      set -e
      settings() { waggle settings --data-dir {{ waggle_node.socket | dirname | quote }} "$@"; }
      known=$(settings)
      case {{ nodes | map(attribute='wireguard') is all }}$known in True*encrypt*) settings cleanup=on encrypt=on ;; *) settings cleanup=on ;; esac
      rm {{ cache }}/new-swarm
    removes: "{{ cache }}/new-swarm"
  register: defaults
  until: defaults.rc == 0

- name: Survey the new swarm
  when: not swarms
  ansible.builtin.import_tasks: survey.yml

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
