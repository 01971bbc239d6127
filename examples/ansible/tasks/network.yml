---
- name: Find the addresses
  ansible.builtin.script:
    cmd: >-
      addresses {{ (waggle_node.address or advertise | default(waggle_node.advertise)) | quote }}
      {{ ssh_address | quote }} {{ ansible_host | default(inventory_hostname) | quote }}
  register: found_addresses
  changed_when: false

- name: Keep the addresses
  ansible.builtin.set_fact:
    waggle_addresses: "{{ found_addresses.stdout_lines | last | from_json }}"

# A node keeps its address, so a wrong guess would cost the swarm. A later machine may follow the first ones.
- name: Require a choice between a public and a private address
  when: waggle_addresses.unsure and inventory_hostname in newcomers
  ansible.builtin.assert:
    that: swarms | length > 0 and waggle_addresses.kind == hostvars[manager.host].waggle_addresses.kind
    fail_msg: >-
      Choose the network for the swarm's traffic with -e advertise=INTERFACE: {{ waggle_addresses.offered | join(', ') }}.
      Take the private one if all machines, also later ones, share it.
    quiet: true

- name: Read what the swarm knows of its machines
  when: swarms | length > 0
  # In a loop, newer versions of Ansible resolve this even if the task is skipped.
  delegate_to: "{{ manager.host if swarms else inventory_hostname }}"
  run_once: true  # noqa: run-once[task]
  loop: [nodes, swarm]
  ansible.builtin.uri: {url: "http://localhost/{{ item }}", unix_socket: "{{ manager.socket }}", use_proxy: false}
  register: known
  until: known.status == 200
  no_log: true  # it has the join tokens

- name: Open the paths, and try them
  vars:
    data_port: "{{ known.results[1].json.DataPathPort | default(4789, true) if swarms else 4789 }}"
    # With those that --limit leaves out.
    enrolled: "{{ known.results[0].json if swarms else [] }}"
    playing: "{{ ansible_play_hosts | map('extract', hostvars, 'waggle_addresses') }}"
    is_manager: "{{ waggle_node.role == 'manager' if waggle_node.swarm else 'workers' not in group_names }}"
  block:
    - name: Close the swarm's ports to strangers
      when: firewall_choice != 'off' or waggle_node.firewall != ''
      ansible.builtin.script:
        cmd: >-
          firewall {{ firewall_choice | quote }}
          {{ (['2377', '2378'] + [waggle_node.address, waggle_node.raft] | select | map('regex_replace', '.*:', '') | list) | unique | join(',') | quote }}
          {{ data_port | int }},51871
          {{ (playing | map(attribute='own') | flatten + playing | map(attribute='host') | list
              + enrolled | map(attribute='Status.Addr', default='') | select | list) | map('quote') | join(' ') }}
      register: closed
      changed_when: "'changed' in closed.stdout_lines"

    # An interrupted run may have left its listener.
    - name: Free the ports of the new machines
      when: inventory_hostname in newcomers
      ansible.builtin.script: paths stop
      changed_when: false

    - name: Run the doctor
      when: not swarms
      ansible.builtin.import_tasks: doctor.yml

    - name: Try the paths to the new machines
      when: newcomers | length > 0 and ansible_play_hosts | length > 1
      ansible.builtin.import_tasks: paths.yml
