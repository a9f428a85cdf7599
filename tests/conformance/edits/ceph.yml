ceph:
  - {rename: {ceph.s3.accounts.shop: store}, asks: ceph.s3.accounts.shop, undo: true}
  - {set: {ceph.s3.accounts.shop.buckets: [photos]}, asks: ceph.s3.accounts.shop.buckets.pictures}
  - {set: {ceph.s3.port: 9443}, asks: ceph.s3.port}
  - {remove: [ceph.s3, load_balancers], asks: ceph.s3}
