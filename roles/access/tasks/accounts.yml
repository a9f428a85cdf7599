---
- name: Create operator accounts
  ansible.builtin.command:
    argv: [python3, "-", "{{ {'operators': access_operators, 'make': not ansible_check_mode} | to_json }}"]
    stdin: "{{ lookup('cluster.core.program', 'access.accounts') }}"
  register: __access_accounts
  check_mode: false # in check mode, the program runs too, but only reports what it would change
  changed_when: (__access_accounts.stdout | from_json).done | length > 0 # the program lists the changes that it made

- name: Stop if an operator's name belongs to an account that this role does not manage
  ansible.builtin.fail:
    msg: "{{ (__access_accounts.stdout | from_json).problems | join(' ') }}"
  when: (__access_accounts.stdout | from_json).problems | length > 0
