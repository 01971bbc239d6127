---
# Makes the listed machines one swarm, or upgrades it. Safe to repeat. Always list all machines of the swarm.
#
#   ansible-playbook -u root -i 203.0.113.1, waggle.yml -e package=waggle_VERSION_amd64.deb
#
# One address needs the comma. To add machines, add their addresses.
#
#   -e advertise=eth1     the interface or address for the swarm's traffic
#   -e firewall=on        closes the swarm's ports to all but its machines; in place of on, list further addresses
#   -e tunnel=DIR,DIR     lets CI jobs with these clients' keys reach the managers through ssh; off ends that
#   -e autolock=true      turns autolock on
#   -e bucket=FILE        sends the swarm's backups to the bucket in this file of rclone; off ends that
#   -e patch=true         upgrades all packages, and reboots if needed, one drained machine at a time
#   -e downtime=true      lets patch=true go on although a site or service stops
#   -e patch_timeout=900  the seconds that patch=true waits for a drain, a reboot, or all to be well
#   -e key_dir=DIR        where to keep a backup, its passphrase and the unlock key (~/.config/waggle)
#   --tags install        only installs and starts the nodes, as a restore needs them
#
# Machines in the inventory's group `workers` join as workers, all others as managers.
- name: Install Waggle
  hosts: all
  tags: install
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: vars.yml
  tasks:
    - name: Check the machines and the package
      ansible.builtin.import_tasks: tasks/check.yml
    - name: Check the option tunnel
      ansible.builtin.import_tasks: tasks/tunnel-keys.yml
    - name: Check the bucket
      ansible.builtin.import_tasks: tasks/bucket.yml
    - name: Install and start the nodes
      ansible.builtin.import_tasks: tasks/install.yml

- name: Form the swarm
  hosts: all
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: vars.yml
  tasks:
    - name: Find or create the swarm
      ansible.builtin.import_tasks: tasks/swarm.yml
    - name: Join the new machines
      ansible.builtin.import_tasks: tasks/join.yml
    - name: Set up backups
      ansible.builtin.import_tasks: tasks/backup.yml
    - name: Let CI jobs in
      ansible.builtin.import_tasks: tasks/tunnel.yml
    - name: List the machines to upgrade
      ansible.builtin.set_fact:
        waggle_queue: "{{ outdated | sort(attribute='role') | sort(attribute='upgrading', reverse=true) | map(attribute='host') }}"

- name: Upgrade one machine at a time
  # The machine at which an earlier run stopped, then the managers, then the workers.
  hosts: "{{ hostvars.values() | selectattr('waggle_queue', 'defined') | map(attribute='waggle_queue') | first | default('!all', true) }}"
  serial: 1
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: vars.yml
  tasks:
    - name: Upgrade
      ansible.builtin.import_tasks: tasks/upgrade.yml

- name: Find the machines to patch
  hosts: all
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: vars.yml
  tasks:
    - name: Find what each machine needs
      ansible.builtin.import_tasks: tasks/needs.yml

- name: Patch one machine at a time
  hosts: "{{ hostvars.values() | selectattr('waggle_turns', 'defined') | map(attribute='waggle_turns') | first | default('!all', true) }}"
  serial: 1
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: vars.yml
  tasks:
    - name: Patch
      ansible.builtin.import_tasks: tasks/patch.yml

- name: Check the swarm
  hosts: all
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: vars.yml
  tasks:
    - name: Run the doctor
      ansible.builtin.import_tasks: tasks/doctor.yml
    # After the upgrade, because an older package does not upload.
    - name: Send a backup to the bucket
      when: waggle_node.role == 'manager' and not bucket_off and (bucket is defined or uploads is changed)
      ansible.builtin.script: backup {{ swarms[0] | quote }} new
      changed_when: false
    - name: Check that the engine rotates logs
      ansible.builtin.command: grep -Eq 'max-size|"log-driver"\s*:\s*"([^j]|journald)' /etc/docker/daemon.json
      register: rotation
      changed_when: false
      failed_when: false
    - name: Warn of logs without a limit
      when: rotation.rc | default(0) != 0
      ansible.builtin.debug:
        msg: >-
          Logs of standalone containers can fill this disk. Set max-size in log-opts of /etc/docker/daemon.json, and
          builder.gc.enabled for the build cache. Then restart Docker, one machine at a time.
          Only new containers get the limit.
    # Last, because it takes minutes of processor time. A node runs without it, and uses it from its next start.
    - name: Prepare faster starts in the background
      tags: install
      ansible.builtin.script: prepare
      changed_when: false
    - name: Check what is left to patch
      when: patch_on | bool
      ansible.builtin.import_tasks: tasks/patched.yml
    - name: Say how to go on
      when: inventory_hostname == manager.host
      ansible.builtin.debug:
        msg:
          - The swarm is ready. Keep a copy of {{ swarm_key_dir }}, which has its newest backup and the passphrase.
          - export DOCKER_HOST=ssh://{{ ansible_facts.user_id }}@{{ ssh_host }}
