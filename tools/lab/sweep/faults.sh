# The functions that the commands of faults.toml use. They run in bash on web2, and nothing logs them.
CONF=/etc/corosync/corosync.conf
UNITS=/etc/systemd/system

later() { (eval "$1") >/dev/null 2>&1 & }

address() { ip address "$1" 10.20.0.12/24 dev eth0; }

remount() { mount --bind "$1" "$1"; mount -o "remount,bind,$2" "$1"; }

fill() {
    cp -a "$1" /root/kept
    mount -t tmpfs -o size=8m disk "$1"
    cp -a /root/kept/. "$1"
    head -c 9M /dev/zero >"$1/.dump" || true
}

# drop_in UNIT SECTION LINE...
drop_in() {
    mkdir -p "$UNITS/$1.d"
    printf '%s\n' "[$2]" "${@:3}" >>"$UNITS/$1.d/site.conf"
}

# add_unit NAME COMMAND [LINE OF THE SECTION Unit]...
add_unit() { printf '%s\n' '[Unit]' "${@:3}" '[Service]' Type=oneshot "ExecStart=$2" >"$UNITS/$1.service"; }

enable_unit() { ln -s "$UNITS/$1.service" "$UNITS/multi-user.target.wants/"; }

# require UNIT OTHER
require() { drop_in "$1" Unit "Requires=$2" "After=$2"; }

# edit_key KEY SED-COMMAND: in the node list, only the entry of web2 changes.
edit_key() {
    case $1 in
    name | nodeid | ring0_addr) sed -i -E "/ name: web2/,/}/{/ $1:/$2}" $CONF ;;
    *) sed -i -E "/ $1:/$2" $CONF ;;
    esac
}

# set_key SECTION KEY VALUE
set_key() {
    if grep -q " $2:" $CONF; then
        edit_key "$2" "s|: .*|: $3|"
    else
        sed -i "/^$1 /a\\    $2: $3" $CONF
    fi
}

edit_cib() {
    cd /var/lib/pacemaker/cib
    sed -i -E "$1" cib.xml
    printf %s "$(cibadmin -5 -x cib.xml)" >cib.xml.sig
}

# unpack_older [PATTERN]...: files of the packages that the fault names as `older`.
unpack_older() {
    tar -C / -xf /root/older.tar --keep-directory-symlink --wildcards "$@"
}

# copy_older_library LIBRARY FOLDER: the older release of a library, under the name of the new one.
copy_older_library() {
    name=$(basename "$1")
    unpack_older
    mkdir -p "$2"
    cp "/$(tar -tf /root/older.tar | grep -m1 "/${name%.*}")" "$2/$name"
}

# signal_at LINE DAEMON SIGNAL [SECONDS UNTIL IT GOES ON]
signal_at() {
    (
        grep -qF "$1" <(tail -n0 -F /var/log/pacemaker/pacemaker.log)
        pids=$(pidof "$2")
        kill "-$3" $pids
        touch /root/signalled
        [ -z "$4" ] || { sleep "$4"; kill -CONT $pids; }
    ) >/dev/null 2>&1 &
    sleep 1
}
