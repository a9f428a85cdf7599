---
- name: Create the accounts of operators, and lock those of former operators
  ansible.builtin.command:
    argv: [python3, "-", "{{ {'operators': access_operators, 'make': not ansible_check_mode} | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'access.accounts') }}"
  register: __access_accounts
  check_mode: false # runs in check mode too, but then only reports
  changed_when: (__access_accounts.stdout | from_json).done | length > 0 # the program lists the changes that it made

- name: Stop if an operator's name belongs to an account that this role does not manage
  ansible.builtin.fail:
    msg: "{{ (__access_accounts.stdout | from_json).problems | join(' ') }}"
  when: (__access_accounts.stdout | from_json).problems | length > 0
