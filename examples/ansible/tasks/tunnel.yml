---
- name: Read the tunnel's keys
  ansible.builtin.shell: "[ ! -e /etc/ssh/waggle-tunnel.keys ] || { echo exists; sed -n 's/^restrict[^ ]* //p' /etc/ssh/waggle-tunnel.keys; }"
  register: tunnel_found
  changed_when: false

- name: Set up the tunnel for CI jobs
  when: tunnel is defined or tunnel_found.stdout != '' or wanted != ''
  vars:
    managers: "{{ nodes | selectattr('role', 'eq', 'manager') | map(attribute='host') | select('in', founders) | select('in', ansible_play_hosts) }}"
    # Without the option a manager keeps its keys, and a new one gets those of another.
    kept: >-
      {{ ([inventory_hostname] + managers) | map('extract', hostvars, ['tunnel_found', 'stdout'])
         | map('regex_replace', '^exists\s*', '') | select | first | default('') }}
    wanted: "{{ '' if tunnel_off or inventory_hostname not in managers else tunnel_asked.stdout | default(kept) }}"
    arguments: >-
      {{ [waggle_node.socket | dirname, wanted, ansible_facts.user_id,
          (ansible_facts.env.SSH_CONNECTION | default('127.0.0.1')).split()[0]] | map('quote') | join(' ') }}
    list_file: "{{ swarm_key_dir }}/managers"
  block:
    # On all machines, before any is changed.
    - name: Try the tunnel's configuration of sshd
      ansible.builtin.script: tunnel-account check {{ arguments }}
      changed_when: false

    - name: Make or remove the tunnel's account
      ansible.builtin.script: tunnel-account apply {{ arguments }}
      register: tunnel_made
      changed_when: tunnel_made.rc == 0 and (tunnel_made.stdout_lines | last | from_json).changed

    - name: Note the way to this manager
      when: wanted != ''
      ansible.builtin.set_fact:
        tunnel_line: >-
          {{ ansible_host | default(inventory_hostname) }} {{ ansible_port | default(22, true) }}
          {{ (tunnel_made.stdout_lines | last | from_json).way }}

    - name: List the managers on the laptop
      when: inventory_hostname == manager.host and wanted != ''
      delegate_to: localhost
      vars: {on_laptop: true, ansible_become: false}
      ansible.builtin.copy:
        content: |
          # For ci/tunnel: each manager's address, ssh port, cluster port and host key.
          {% for host in managers %}
          {{ hostvars[host].tunnel_line }}
          {% endfor %}
        dest: "{{ list_file }}"
        mode: "0644"
      register: tunnel_list

    - name: Say how a CI job gets in
      when: inventory_hostname == manager.host and wanted != '' and (tunnel is defined or tunnel_list is changed)
      ansible.builtin.debug:
        msg:
          - The tunnel admits {{ wanted.splitlines() | map('split') | map('last') | join(', ') }}. Commit this list with your project.
          - cp {{ list_file | quote }} .waggle/managers
