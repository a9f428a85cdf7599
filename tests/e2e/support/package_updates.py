"""Shell scripts that offer security updates for two small test packages, from an archive on the node itself.

One of the packages is put on hold with `apt-mark hold`.
"""

FIRST, HELD = "cluster-test-first", "cluster-test-held"
ARCHIVE = r"""set -eu
folder=/srv/test-updates; mkdir -p $folder; cd $folder
pack() { # name version script
  rm -rf build; mkdir -p build/DEBIAN
  printf 'Package: %s\nVersion: %s\nArchitecture: all\nMaintainer: test <test@localhost>\nDescription: test\n' \
    "$1" "$2" > build/DEBIAN/control
  printf '#!/bin/sh\n%s\n' "$3" > build/DEBIAN/postinst; chmod 755 build/DEBIAN/postinst
  dpkg-deb --build build "$1_$2.deb" >/dev/null; rm -rf build
}
index() {
  for file in *.deb; do
    dpkg-deb --field "$file"
    printf 'Filename: ./%s\nSize: %s\nSHA256: %s\n\n' \
      "$file" "$(stat -c %s "$file")" "$(sha256sum "$file" | cut -d' ' -f1)"
  done > Packages
  printf 'Origin: Debian\nLabel: Debian-Security\nSuite: stable-security\nDate: %s\nSHA256:\n %s %s Packages\n' \
    "$(date -Ru)" "$(sha256sum Packages | cut -d' ' -f1)" "$(stat -c %s Packages)" > Release
  echo "deb [trusted=yes] file:$folder ./" > /etc/apt/sources.list.d/test-updates.list
}
"""
WITHOUT_DEBIAN = "mv /etc/apt/sources.list /srv/sources.list\n"  # apt then need not read Debian's package index
REMOVE = f"""dpkg --purge --force-hold {FIRST} {HELD}
[ ! -e /srv/sources.list ] || mv /srv/sources.list /etc/apt/
rm -rf /srv/test-updates /etc/apt/sources.list.d/test-updates.list
"""


def offer_script(version: str, *, script: str = "exit 0") -> str:
    """Return a shell script that offers a version of both packages, with `script` as their postinst."""
    packs = "\n".join(f"pack {name} {version} '{script}'" for name in (FIRST, HELD))
    return f"{ARCHIVE}{packs}\nindex\n"


def install_script(version: str) -> str:
    """Return a shell script that installs a version of both packages, and puts one of them on hold."""
    files = " ".join(f"./{name}_{version}.deb" for name in (FIRST, HELD))
    return f"{offer_script(version)}dpkg --install {files}\napt-mark hold {HELD}\n"
