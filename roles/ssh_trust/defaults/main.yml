---
# Account for passwordless SSH between nodes. It logs in with certificates that only this cluster signs.
ssh_trust_user: admin
# Principal in the certificates of ssh_trust_user.
ssh_trust_principal: cluster-nodes
# Names and addresses of this node (for its host certificate), and of all nodes (whose host certificates are trusted).
ssh_trust_principals: ["{{ inventory_hostname }}"]
ssh_trust_host_patterns: "{{ ssh_trust_principals }}"
# Nodes whose SSH port is not 22, or whose account is not ssh_trust_user, for example {names: [db1], port: 2222, user: deploy}.
ssh_trust_destinations: []
# Addresses from which this node's user certificate is valid. If the list is empty, it is valid from any address.
ssh_trust_source_addresses: []
ssh_trust_certificate_days: 365
# ID of this node's user certificate. The ID appears in the logs of other nodes.
ssh_trust_key_id: "{{ ssh_trust_user }} of {{ inventory_hostname }}"
# Addresses of all nodes. Logins from these addresses are checked for revoked certificates. If the list is empty, all logins are
# checked.
ssh_trust_node_addresses: []
# Whether operators can log in (group cluster-operators of role access).
ssh_trust_operators: false
# IDs of revoked certificates, and fingerprints (SHA256:...) of revoked keys.
ssh_trust_revoked: []
# Settings of the SSH server. A jump host needs TCP forwarding: 'local' or 'yes'.
ssh_trust_allow_tcp_forwarding: "no"
ssh_trust_permit_root_login: prohibit-password
ssh_trust_max_auth_tries: 3
ssh_trust_max_startups: 50:30:200
# Whether /etc/issue.net (role hardening) is shown before a login.
ssh_trust_banner: false
