name: shop
provider: podman
lab:
  distance: {round_trip: 20ms}
nodes:
  a: {site: east}
  b: {}
