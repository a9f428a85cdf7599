---
# keepalived does not notice what others change in the kernel, not even at a reload. The role `keepalived` also uses this file.
- name: Undo manual changes of the kernel's virtual services
  ansible.builtin.command:
    argv:
      - sh
      - -c
      - test ! -e /run/cluster-lvs/applied.json || exec {{ __lvs_run }} repair {{ 'dry' if ansible_check_mode else '' }}
  check_mode: false
  throttle: 1 # a repair moves the node's virtual IPs
  register: __lvs_repair
  changed_when: __lvs_repair.stdout | length > 0 # the program prints what it repairs
