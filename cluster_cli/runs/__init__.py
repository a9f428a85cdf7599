"""Run Ansible, and handle the events, progress, history and report of each run."""
