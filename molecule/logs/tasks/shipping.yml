---
# Tests that no log line is lost or duplicated while the endpoints (mocks of Elasticsearch and Loki) fail. A node writes
# log lines during each failure. First, the endpoints stop. Then Elasticsearch refuses the password, and Loki presents an
# untrusted certificate. The test also kills the log shippers, which forward the lines from the two log receivers to the
# endpoints. Each line is sent twice, once from each receiver. In the end, each endpoint must have stored it exactly once.
- name: Stop the endpoints, and write log lines
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      {{ endpoint_units }}
      away
      seq -f 'drill %g.' 1 300 | logger -t drill
      logger -p authpriv.notice -t drill 'drill 301.'
      # The receivers were restarted, so line 301 may wait for a second security record (README.md of the role, "Limits").
      logger -p authpriv.notice -t drill 'second security record'
  when: not logs_receives
  changed_when: true # it stops the endpoints

- name: Check that receivers store all lines and report that the endpoints are down
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      for try in $(seq 60); do
        found=$(python3 -I /usr/local/lib/cluster/logs --node {{ endpoint_node }} | grep -c 'drill\[.*: drill [0-9]*\.$')
        test "$found" = 301 && test "$(grep -o 'nothing listens there' /run/cluster-log-shipper/status.json | wc -l)" = 2 && exit
        sleep 0.25
      done
      echo "$found of 301 lines are kept; $(cat /run/cluster-log-shipper/status.json)"; exit 1
  when: logs_receives
  changed_when: false # it reads only

- name: Start endpoints with a wrong password and certificate, and write log lines
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      {{ endpoint_units }}
      search other
      loki {{ endpoints }}/stranger.pem {{ endpoints }}/stranger.key
      seq -f 'drill %g.' 302 400 | logger -t drill
  when: not logs_receives
  changed_when: true # it restarts the endpoints

- name: Check the reported errors, and kill the log shippers
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      reported() { journalctl -u cluster-log-shipper -o cat --since=-1min | grep -q "$1"; }
      for try in $(seq 80); do
        if reported 'search .*the password, key or token is wrong (401' && reported 'loki .*its certificate is not trusted'; then
          exec systemctl kill --signal=KILL cluster-log-shipper
        fi
        sleep 0.25
      done
      cat /run/cluster-log-shipper/status.json; exit 1
  when: logs_receives
  changed_when: true # it kills the log shippers

- name: Restore the endpoints, and check that each has every line once
  ansible.builtin.shell:
    executable: /bin/bash
    cmd: |
      set -o pipefail
      {{ endpoint_units }}
      away
      search password
      loki {{ certificate }}/cert.pem {{ certificate }}/key.pem
      seq -f 'drill %g.' 401 450 | logger -t drill
      exec python3 - <<'END'
      import collections, json, re, sys, time
      def stored(name):
          with open(f"{{ endpoints }}/{name}") as file:
              rows = [json.loads(line) for line in file]
          found = [(int(match[1]), row["stream"]) for row in rows if (match := re.search(r"drill (\d+)\.$", row["message"]))]
          return sorted(found)
      expected = [(number, "security" if number == 301 else "logs") for number in range(1, 451)]
      for _ in range(100):
          found = {kind: stored(f"{kind}.json") for kind in ("elasticsearch", "loki")}
          sent_twice = {kind: len(set(stored(f"{kind}.again"))) for kind in found}
          if all(rows == expected for rows in found.values()) and set(sent_twice.values()) == {450}:
              sys.exit(0)
          time.sleep(0.25)
      for kind, rows in found.items():
          missing = sorted(set(expected) - set(rows))
          duplicates = [row for row, count in collections.Counter(rows).items() if count > 1]
          print(kind, "missing:", missing[:5], "duplicates:", duplicates[:5], "sent twice:", sent_twice[kind])
      sys.exit(1)
      END
  when: not logs_receives
  changed_when: true # it restarts the endpoints
