---
ansible:
  playbooks:
    # Configure the SSH server first, so that it shows the login banner that the role `hardening` writes.
    prepare: ../../playbooks/ssh_trust.yml
