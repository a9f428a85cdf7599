---
ansible:
  playbooks:
    create: create.yml
    prepare: prepare.yml

verifier:
  additional_files_or_dirs: [../standby/test_standby.py] # the role `standby` has no scenario of its own
