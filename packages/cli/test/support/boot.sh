#!/bin/sh
# Boots systemd on a copy of this machine's files, which lies in memory. It has its own processes and mounts, and ends with SIGTERM.
# Run it in a network and a mount namespace of its own. The arguments: an empty folder for its mounts, the folder that becomes /srv/home,
# and the prefix at which Node is installed.
set -eu
at=$1 home=$2 node=$3

if [ $$ != 1 ]; then
  mount -t tmpfs none "$at" && cd "$at" && mkdir cgroups upper work root
  # systemd takes over the control group in which it starts, so it gets a new one.
  mount -t cgroup2 none cgroups
  group=cgroups$(sed -n 's/^0:://p' /proc/self/cgroup)/$(basename "$at")
  mkdir "$group"
  sh -c 'echo 0 > "$0/cgroup.procs" && exec "$@"' "$group" \
    unshare --cgroup --mount --pid --uts --ipc --kill-child sh "$0" "$@" &
  trap 'kill -KILL $!' TERM
  echo "namespaces of $!"
  wait || wait
  while grep -q 'populated 1' "$group/cgroup.events"; do sleep 0.1; done
  exec find "$group" -type d -delete
fi

mount -t overlay -o "lowerdir=/,upperdir=$at/upper,workdir=$at/work" none "$at/root"
cd "$at/root"
for folder in dev run tmp srv etc/systemd/system var/log var/lib/docker; do
  mkdir -p $folder && mount -t tmpfs -o mode=755 none $folder
done
chmod 1777 tmp
mkdir dev/pts dev/shm srv/home srv/node run/units run/old
for device in null zero full random urandom tty; do cp -a /dev/$device dev; done
mount -t devpts -o newinstance,ptmxmode=666 none dev/pts && ln -s pts/ptmx dev/ptmx
mount --bind "$home" srv/home
mount --bind -o ro "$node" srv/node
for program in node npm; do ln -sf /srv/node/bin/$program usr/local/bin; done

# Of the kernel's settings, only those of its own network may change.
mount -t proc none proc
mount --bind proc/sys/net proc/sys/net && mount --rbind proc/sys proc/sys && mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro none sys
mount -t cgroup2 none sys/fs/cgroup

# None of this machine's services starts, except the journal.
for target in sysinit basic network-online; do printf '[Unit]\nDefaultDependencies=no\n' > run/units/$target.target; done
printf '[Unit]\nWants=systemd-journald.service\n' > run/units/multi-user.target
cp lib/systemd/system/systemd-journald.service lib/systemd/system/systemd-journald.socket run/units
echo '127.0.0.1 localhost machine' > etc/hosts && hostname machine

pivot_root . run/old
umount --lazy /run/old
echo "in its own files"
exec env -i container=test SYSTEMD_UNIT_PATH=/etc/systemd/system:/run/units SYSTEMD_GENERATOR_PATH=/none \
  /lib/systemd/systemd --unit=multi-user.target
