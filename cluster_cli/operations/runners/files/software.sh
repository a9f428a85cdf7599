# Keep only the software with the checksums after $1, and print those that are here.
set -eu
umask 022
shift
mkdir -p /opt/cluster-runner/software
cd /opt/cluster-runner/software
if pgrep --euid cluster-runner --exact bwrap >/dev/null 2>&1; then
  echo "it is working on a job" >&2
  exit 75
fi
for file in *; do
  case " $* " in *" $file "*) echo "$file" ;; *) rm -f -- "$file" ;; esac
done
