---
- name: Listen on the new machines
  when: inventory_hostname in newcomers
  ansible.builtin.script:
    cmd: >-
      paths listen {{ inventory_hostname | quote }} {{ '2377/tcp 2378/tcp' if is_manager | bool else '' }} {{ data_port | int }}/udp 51871/udp
  register: listening
  changed_when: false

# Only managers use Raft's port.
- name: Try the paths to the new machines
  ansible.builtin.script:
    cmd: >-
      paths try
      {% for host in newcomers if host != inventory_hostname %}
      {% for port in hostvars[host].listening.stdout_lines if port is match('[0-9]+/') and (is_manager | bool or port != '2378/tcp') %}
      {{ [host, hostvars[host].waggle_addresses.host, port] | join(',') | quote }}
      {% endfor %}{% endfor %}
  register: blocked
  changed_when: false

- name: Stop listening
  when: inventory_hostname in newcomers
  ansible.builtin.script: paths stop
  changed_when: false

- name: Require open paths
  ansible.builtin.assert:
    that: blocked.stdout | trim == ''
    fail_msg: >-
      This machine does not reach {{ blocked.stdout_lines | join(', ') }}. No machine has joined.
      Open these ports between the machines (operation/operating.md, "Firewalls"), or choose another network with -e advertise=INTERFACE.
      Behind NAT, give each machine advertise=ITS_PUBLIC_ADDRESS in an inventory file.
    quiet: true
