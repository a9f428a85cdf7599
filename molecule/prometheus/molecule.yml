---
ansible:
  playbooks:
    prepare: prepare.yml

verifier:
  # The role `blackbox_exporter` has no scenario of its own, so its tests run here.
  additional_files_or_dirs: [../blackbox_exporter/test_blackbox_exporter.py]
