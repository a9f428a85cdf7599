# Ranges that are none.
name: shop
network: {subnet: 10.0.0.0/24}
nodes:
  web1: {address: 10.0.0.21}
firewall:
  open:
    - {port: 9010-9000}
    - {port: "9000:9010"}
    - {port: 60000-70000}
    - {port: 0-10}
    - {port: "9000"}
    - {port: [9000, 9010]}
    - {port: true}
