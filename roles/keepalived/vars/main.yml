---
__keepalived_user: keepalived_script
__keepalived_library: "{{ lookup('cluster.core.platform', 'keepalived_scripts') }}"
__keepalived_config: /etc/keepalived/keepalived.conf

# Directory of the files that keepalived tracks (track_file). It is not /run itself, because keepalived watches the whole directory
# of each such file.
__keepalived_track_files: /run/keepalived-follow
__keepalived_states: /run/keepalived-states

__keepalived_announce: /usr/bin/python3 -IB /usr/local/lib/cluster/lvs announce

__keepalived_watch_unit: /etc/systemd/system/cluster-vip-watch.service
__keepalived_watch_program: /usr/local/lib/cluster/vip-watch
__keepalived_watch_settings: /etc/keepalived/watch.json
__keepalived_watch_priority_file: "{{ __keepalived_track_files }}/priority-watch"
__keepalived_loss_priority_file: "{{ __keepalived_track_files }}/priority-loss"
__keepalived_watch_values:
  service: "{{ keepalived_service }}"
  local: "{{ keepalived_watch['local'] }}"
  peers: "{{ keepalived_watch['peers'] | default([]) }}"
  servers: "{{ keepalived_watch['servers'] | default([]) }}"
  interval_ms: "{{ [keepalived_advert_ms, 100] | max }}"
  servers_url: "{{ keepalived_servers_url }}"
  patience: "{{ keepalived_servers_patience }}"
  change_file: "{{ __keepalived_watch_priority_file }}"
  loss_file: "{{ __keepalived_loss_priority_file }}"

# Maps each of this node's addresses to its interface.
__keepalived_interfaces: >-
  {%- set found = {} -%}
  {%- for fact in ansible_facts.values() if fact is mapping and fact['device'] is defined -%}
  {%-   for address in [fact['ipv4'] | default({})] + fact['ipv4_secondaries'] | default([]) + fact['ipv6'] | default([]) -%}
  {%-     set _ = found.setdefault(address['address'] | default(''), fact['device']) -%}
  {%-   endfor -%}
  {%- endfor -%}
  {{ found }}
__keepalived_interface: "{{ keepalived_interface or __keepalived_interfaces[keepalived_address] | default('') }}"
__keepalived_missing_addresses: >-
  {{ keepalived_instances | selectattr('address', 'defined') | map(attribute='address')
     | reject('in', __keepalived_interfaces) | list + ([] if __keepalived_interface else [keepalived_address]) }}

__keepalived_drop_in: /etc/systemd/system/keepalived.service.d/50-prepare.conf
__keepalived_sandbox: /etc/systemd/system/keepalived.service.d/40-sandbox.conf
# Without preemption, only a restart moves an address to a node with a higher priority.
__keepalived_restart_config: >-
  {{ [__keepalived_sandbox]
     + (['/etc/keepalived/keepalived.conf'] if keepalived_drained and not keepalived_preempt else []) }}
__keepalived_service_drop_ins: >-
  {{ ['/etc/systemd/system/' ~ keepalived_service ~ '.service.d/60-keepalived.conf'] if keepalived_service else [] }}

# check-config also writes the track file, so that the file exists when keepalived reloads.
__keepalived_check: "{{ __keepalived_library }}/check-config /etc/keepalived/keepalived.conf"

# Succeeds if every instance is in state MASTER or BACKUP.
__keepalived_healthy: >-
  cd {{ __keepalived_states }} &&
  for i in {{ keepalived_instances | map(attribute='name') | join(' ') }}; do
  grep -qxE 'MASTER|BACKUP' "$i" ||
  { echo "VRRP instance $i is in state $(cat "$i" 2>/dev/null || echo unknown)" >&2; exit 1; }; done

# An instance starts in state BACKUP. If it receives no advertisement, it claims the address after at most four intervals. So the
# address has a holder as soon as the instance is no longer in BACKUP, or has been in BACKUP for longer than four intervals.
__keepalived_election_seconds: "{{ (4 * keepalived_advert_ms + 300) / 1000 }}"
__keepalived_await_election: >-
  for _ in $(seq {{ (__keepalived_election_seconds * 10) | int }}); do
  find {{ __keepalived_states }}/* -newermt '{{ __keepalived_election_seconds }} seconds ago' -exec cat {} + |
  grep -qx BACKUP || break; sleep 0.1; done

__keepalived_helper_files: >-
  {%- set files = [
        {'path': '/etc/sysctl.d/60-keepalived.conf', 'content': 'net.ipv4.ip_nonlocal_bind = 1\n'},
        {'path': __keepalived_drop_in, 'content': lookup('cluster.core.template', 'keepalived-drop-in.conf.j2')},
        {'path': __keepalived_sandbox, 'content': lookup('cluster.core.template', 'sandbox.conf.j2')}] -%}
  {%- for name in ['follow', 'prepare', 'check-url', 'check-servers', 'check-config', 'notify', 'hand-over', 'priority-files'] -%}
  {%-   set _ = files.append({'path': __keepalived_library ~ '/' ~ name, 'mode': '0755',
                              'content': lookup('cluster.core.template', name ~ '.sh.j2')}) -%}
  {%- endfor -%}
  {%- for service in ['haproxy', 'nginx', 'cluster-lvs'] | union([keepalived_service]) if service -%}
  {%-   set _ = files.append({'path': '/etc/systemd/system/' ~ service ~ '.service.d/60-keepalived.conf',
                              'content': lookup('cluster.core.template', 'service-drop-in.conf.j2'),
                              'state': 'present' if service == keepalived_service else 'absent'}) -%}
  {%- endfor -%}
  {%- if keepalived_watch -%}
  {%-   set _ = files.extend([
          {'path': __keepalived_watch_unit, 'content': lookup('cluster.core.template', 'watch.service.j2')},
          {'path': __keepalived_watch_settings, 'content': __keepalived_watch_values | to_nice_json ~ '\n'}]
          + lookup('cluster.core.program', 'virtual_ips.main', path=__keepalived_watch_program)) -%}
  {%- endif -%}
  {{ files }}

# The instances for which this node must run the script `hand-over`, in case it holds their address. That script blocks new
# connections until the address has moved. With an advertisement interval above 1 s, that would take too long, so the list is empty.
__keepalived_instances_to_move: >-
  {%- set names = [] -%}
  {%- for instance in keepalived_instances if keepalived_advert_ms <= 1000 -%}
  {%-   set ahead = instance['ahead'] | default([]) -%}
  {%-   set newly_drained = keepalived_drained and __keepalived_config_result is changed -%}
  {%-   if (newly_drained and ahead) or (keepalived_preempt and ahead | intersect(ansible_play_hosts)) -%}
  {%-     set _ = names.append(instance['name']) -%}
  {%-   endif -%}
  {%- endfor -%}
  {{ names }}
# Whether a node gives up an address by entering the state FAULT. If false, the node lowers its priority instead. That takes 3 to 4
# advertisement intervals, and works only with preemption.
__keepalived_releases_by_fault: "{{ not keepalived_preempt or keepalived_advert_ms > 200 }}"

# Succeeds if the node holds a virtual IP.
__keepalived_in_use: grep -qsx MASTER {{ __keepalived_states }}/*
