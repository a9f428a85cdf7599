---
__garbd_unit: "{{ lookup('cluster.core.platform', 'garbd_unit') }}"
__garbd_config: "{{ lookup('cluster.core.platform', 'options_folder') }}/garb"
__garbd_options:
  - gmcast.listen_addr=ssl://{{ garbd_address }}:4567
  - socket.ssl=yes
  - socket.ssl_cert=$RUNTIME_DIRECTORY/cert.pem
  - socket.ssl_key=$RUNTIME_DIRECTORY/key.pem
  - socket.ssl_ca={{ garbd_authority }}
  - evs.keepalive_period=PT0.5S
  - evs.inactive_check_period=PT0.5S
  - evs.join_retrans_period=PT0.25S
  - gmcast.peer_timeout=PT2S
  - evs.suspect_timeout=PT3S
  - evs.inactive_timeout=PT5S
  - evs.install_timeout=PT4S

# Succeeds if the arbiter is running and is connected to a member of the group.
__garbd_healthy: >-
  systemctl is-active --quiet {{ __garbd_unit }} && ss -Hnt state established '( sport = :4567 or dport = :4567 )' | grep -q .
