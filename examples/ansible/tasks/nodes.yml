---
- name: List the nodes
  delegate_to: "{{ manager.host }}"
  ansible.builtin.uri: {url: "http://localhost/nodes", unix_socket: "{{ manager.socket }}", use_proxy: false}
  register: listed
  until: listed.status == 200
