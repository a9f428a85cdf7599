---
- name: Add two network interfaces
  hosts: all
  gather_facts: false
  become: true
  tasks:
    - name: Add two pairs of virtual interfaces
      ansible.builtin.shell:
        cmd: |
          for n in 1 2; do
            ip link show eno$n >/dev/null 2>&1 || ip link add eno$n type veth peer name switch$n
            ip link set switch$n up
          done
      changed_when: true # each scenario starts without these interfaces

- name: Manage one node with ifupdown
  hosts: b
  gather_facts: false
  become: true
  tasks:
    - name: Install ifupdown
      ansible.builtin.apt: {name: ifupdown, update_cache: true, install_recommends: false}

    - name: Configure the interfaces with ifupdown
      ansible.builtin.shell:
        cmd: |
          printf '%s\n' 'auto lo' 'iface lo inet loopback' 'source /etc/network/interfaces.d/*' '' \
            'auto eno1 eno2' 'iface eno2 inet static' '  address 192.0.2.77/24' >/etc/network/interfaces
          printf '%s\n' 'iface eno1 inet static' '  address 192.0.2.99/24' >/etc/network/interfaces.d/eno1
          ifup eno1
      changed_when: true # it configures the interfaces
