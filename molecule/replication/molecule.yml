---
ansible:
  playbooks:
    prepare: prepare.yml

verifier:
  additional_files_or_dirs: [../spare/test_spare.py] # the role `spare` has no scenario of its own
