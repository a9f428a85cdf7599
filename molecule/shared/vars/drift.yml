---
# Variables for the tests that break a node by hand (drift) and then apply a role. Each side_effect.yml must set these:
#   drift_unit   systemd unit of the service, '' for none
#   drift_files  configuration files and directories of the service
#   drift_works  shell command that succeeds on the node if the service works
drift_role: "{{ role_tested | default(lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_NAME') | split('-') | first) }}"

# Shell command that lists all of drift_files with their checksums.
drift_show_files: find {{ drift_files | join(' ') }} -type f ! -name '*.pyc' -exec sha256sum {} + | sort -k 2

# Shell command whose output changes if the service is started, stopped or reloaded.
drift_show_service: >-
  {{ 'systemctl show -p ActiveState,MainPID,InvocationID,StateChangeTimestampMonotonic ' ~ drift_unit
     if drift_unit else 'true' }}

# The file on the node that stores the output of these commands for a later comparison.
drift_record: /run/drift-record

# Shell command that requests the URL given as its argument, and fails if the request fails.
# It uses Python, because the nodes have no curl.
drift_get: python3 -c 'import sys, urllib.request; urllib.request.urlopen(sys.argv[1], timeout=3)'

# Whether this is the first node of the play. Some tests break the first node in a different way than the other nodes.
drift_on_first: "{{ inventory_hostname == ansible_play_hosts_all | first }}"
