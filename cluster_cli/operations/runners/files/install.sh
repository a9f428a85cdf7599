# Install the program and the configuration of a runner, and start Receptor. An archive is on standard input.
# $2 is the checksum of a bundle, or empty.
set -eu
umask 022
mkdir -p /opt/cluster-runner
cd /opt/cluster-runner
exec 9>lock
flock 9
if pgrep --euid cluster-runner --exact bwrap >/dev/null; then
  echo "it is working on a job" >&2
  exit 75
fi
rm -rf new
mkdir new
tar -xzf - -C new --no-same-owner
systemctl stop cluster-runner.service 2>/dev/null || true

if ! cmp -s new/requirements.txt requirements.txt || ! cmp -s new/constraints.txt constraints.txt; then
  rm -f requirements.txt
  python3 -m venv --clear venv
  if [ -n "$2" ]; then
    tar -xf "software/$2" -C new --strip-components=1 cluster-bundle/runner-python
    export PIP_NO_INDEX=1 PIP_FIND_LINKS=new/runner-python
  fi
  venv/bin/pip install --quiet --no-cache-dir --disable-pip-version-check \
    --requirement new/requirements.txt --constraint new/constraints.txt >&2
  mv new/constraints.txt new/requirements.txt .
fi
rm -rf program
mv new/program program
echo /opt/cluster-runner/program > "$(echo venv/lib/python3*/site-packages)/cluster.pth"
venv/bin/python -m compileall -qq program || true

cp new/etc/* /etc/cluster-runner/
cp new/cluster-runner.service /etc/systemd/system/
rm -rf new
systemctl daemon-reload
systemctl --quiet enable --now cluster-runner.service
