---
# Names for the tasks. The settings are listed in waggle.yml.

# Secrets reach a module on its standard input, and not in a file.
ansible_pipelining: true
ansible_python_interpreter: "{{ ansible_playbook_python if on_laptop | default(false) else '/usr/bin/python3' }}"

cache: /var/cache/waggle-ansible
swarm_key_dir: "{{ key_dir | default('~/.config/waggle') | expanduser | realpath }}/{{ swarms[0] | basename }}"
passphrase_file: /etc/waggle-backup.passphrase
bucket_file: /etc/waggle-backup.bucket
bucket_off: "{{ bucket | default('') | string | lower in ['off', 'false', 'no'] }}"
tunnel_off: "{{ tunnel | default('') | string | lower in ['off', 'false', 'no'] }}"

# waggle_node is what files/survey has last said about a machine.
nodes: "{{ groups.all | map('extract', hostvars) | selectattr('waggle_node', 'defined') | map(attribute='waggle_node') }}"
members: "{{ nodes | selectattr('swarm') }}"
swarms: "{{ members | map(attribute='swarm') | unique }}"
newcomers: "{{ nodes | selectattr('state', 'eq', 'inactive') | map(attribute='host') }}"
founders: "{{ groups.all | reject('in', groups.workers | default([])) }}"
outdated: "{{ (nodes | selectattr('upgrading') + nodes | rejectattr('current')) | unique }}"
manager: "{{ nodes | selectattr('has_leader') | first }}"
docker: docker -H unix://{{ waggle_node.socket }}
docker_of_manager: docker -H unix://{{ manager.socket }}

patch_on: "{{ patch | default(false) | bool }}"
patch_seconds: "{{ patch_timeout | default(900) | int }}"
# A manager asks itself, so that the sites are requested through the patched machine.
desk: "{{ waggle_node if waggle_node.role == 'manager' else manager }}"
turn: python3 {{ cache }}/turn {{ desk.socket }} {{ patch_seconds }}

ssh_host: >-
  {{ ansible_host | default(inventory_hostname) | regex_replace('^(.*:.*)$', '[\1]')
  }}{{ ':' ~ ansible_port if ansible_port | default(22, true) | int != 22 else '' }}
# The machine's own end of the connection, so behind NAT its private address.
ssh_address: "{{ (ansible_facts.env.SSH_CONNECTION | default('')).split()[2] | default('') }}"
# Without the option all machines get what the managers have.
firewall_kept: "{{ nodes | selectattr('host', 'in', founders) | map(attribute='firewall') | select | first | default('off') }}"
firewall_asked: "{{ firewall | default(firewall_kept) | string | lower }}"
firewall_choice: "{{ {'true': 'on', 'yes': 'on', 'false': 'off', 'no': 'off'}.get(firewall_asked, firewall_asked) }}"
