---
# Name of the cluster.
corosync_cluster: cluster
# All members, each with name, id (1 to 65535) and addresses (by the number of the link, as text).
corosync_members: []
# Numbers of the links, the preferred one first. Link N uses the UDP port 5405 plus N.
corosync_links: [0]
# Time after which a silent member is lost.
corosync_token_milliseconds: 3000
# Name of the secret with the key, of at least 128 characters.
corosync_secret: corosync_key
# Whether Corosync runs at real-time priority. Containers do not allow that.
corosync_realtime: true
# Further sections for corosync.conf.
corosync_config: ''
# Files whose change restarts Corosync and Pacemaker.
corosync_restart_files: ["{{ lookup('cluster.core.platform', 'options_folder') }}/sbd"]
# Command that prints, as a JSON string, what a restarted member still lacks. The next one restarts when that is empty.
corosync_catch_up: ''
# Address of the quorum device. Empty if there is none.
corosync_quorum_device: ''
# How long members wait for the quorum device, normally and while the membership changes.
corosync_device_milliseconds: [6000, 12000]
# Directory with cert.pem and key.pem for the quorum device. The certificate must have the cluster's name.
corosync_certificate: /etc/cluster/certificates/corosync
# Certificate of the CA that signed the quorum device's certificate.
corosync_authority: /etc/cluster/certificates/ca.pem
