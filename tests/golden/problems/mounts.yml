name: shop
provider: podman
nodes:
  n1:
    disks: {data: {size: 1g}}
    mounts:
      /srv/a: {disk: /dev/sdb1}
      /srv/b: {disk: /dev/disk/by-id/lab-data}
      /srv/b/inner: {disk: /dev/disk/by-id/lab-other}
      /var/lib: {disk: /dev/disk/by-id/lab-data}
  s[1:2]:
    mounts: {/srv/a: {disk: /dev/disk/by-id/wwn-0x61}}
