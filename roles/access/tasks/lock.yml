---
# This comes last. The keys of these accounts are gone, and new connections have shown that the control machine does not need them.
- name: Lock the accounts of former operators
  ansible.builtin.command:
    argv: [python3, "-", "{{ {'operators': access_operators, 'make': not ansible_check_mode, 'lock': true} | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'access.accounts') }}"
  register: __access_locks
  check_mode: false # in check mode, the program runs too, but only reports what it would change
  when: (__access_accounts.stdout | from_json).former | length > 0
  changed_when: (__access_locks.stdout | from_json).done | length > 0 # the program lists the changes that it made
