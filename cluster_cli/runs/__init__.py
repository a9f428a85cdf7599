"""An Ansible run: its events, progress, history and report."""
