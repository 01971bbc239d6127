---
- name: Look at the machine again
  ansible.builtin.script: needs
  register: left
  changed_when: false

- name: Say what this run has left out
  vars:
    kept: "{{ (left.stdout_lines | last | from_json).kept }}"
    unlisted: >-
      {{ listed.json | rejectattr('ID', 'in', nodes | map(attribute='id') | list) | map(attribute='Description.Hostname') | sort
         if inventory_hostname == manager.host else [] }}
  when: kept + unlisted != []
  ansible.builtin.debug:
    msg: >-
      {{ (['not upgraded, because they are held or would remove others: ' ~ kept | join(' ')] if kept else [])
         + (['not patched, because they are not listed: ' ~ unlisted | join(' ')] if unlisted else []) }}

# No further reboot would help, so nothing else notices.
- name: Require the newest kernel
  vars:
    newer: "{{ (left.stdout_lines | last | from_json).newer_kernels }}"
  ansible.builtin.assert:
    that: newer == []
    fail_msg: >-
      This machine has the kernel {{ newer | join(' and ') }}, but has booted an older one. Correct the boot loader's default,
      run "touch /run/reboot-required", and repeat the command. To stay with the older one, remove the newer one.
    quiet: true
