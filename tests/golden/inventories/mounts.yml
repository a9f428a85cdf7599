# Disks for the data of a database and of backups, and one for the user's own service.
name: shop
network: {subnet: 192.0.2.0/24}
nodes:
  db[1:3]:
    address: 192.0.2.11
    mounts: {/var/lib/mysql: {disk: /dev/disk/by-path/pci-0000:3b:00.0-nvme-1, type: xfs, options: noatime}}
  b1:
    address: 192.0.2.21
    mounts:
      /srv: {disk: /dev/mapper/data-backups}
      /opt/reports: {disk: /dev/disk/by-id/wwn-0x61, uuid: 0f6c1d52-7c1e-4b7a-9a43-5d0e8f2b6c11, units: [reports, daily.timer]}
databases:
  main: {nodes: [db1, db2, db3]}
backup: {nodes: [b1]}
