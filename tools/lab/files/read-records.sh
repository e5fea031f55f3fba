#!/bin/bash
# Restores a copy of a database with a scratch server, and prints the numbers of its records. SOURCE stays as it is.
# usage: read-records.sh redis|pgsql SOURCE     a folder, a tar, an RDB file, or the output of pg_dumpall
set -euo pipefail
shopt -s globstar nullglob
PATH=$(echo /usr/lib/postgresql/*/bin):$PATH
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"

fail() {
    echo "$*" >&2
    exit 1
}

ask_redis() {
    redis-cli -e -s "$work/socket" "$@"
}

load_redis() {
    redis-server --port 0 --unixsocket "$work/socket" --save '' "$@" >log 2>&1 &
    until ask_redis LLEN records >/dev/null 2>&1; do
        kill -0 $! 2>/dev/null || fail "$(grep ' # ' log | tail -n 1)"
        sleep 0.2
    done
    ask_redis LRANGE records 0 -1
    kill $!
    wait
}

read_redis() {
    [ ! -f dump ] || load_redis --dbfilename dump
    for file in copy/**/dump.rdb; do
        load_redis --dir "${file%/*}"
    done
    for file in copy/**/appendonly.aof.manifest; do
        folder=${file%/*}
        load_redis --appendonly yes --dir "$folder/.." --appenddirname "${folder##*/}"
    done
}

as_postgres() {
    PGHOST=$work runuser -u postgres -- "$@"
}

read_pgsql() {
    chown -R postgres: .
    [ ! -f dump ] || as_postgres initdb -N -D copy >log 2>&1 || fail "$(tail -n 2 log)"
    for file in copy/**/global/pg_control; do
        data=${file%/global/*}
        chmod 700 "$data"
        rm -f "$data"/{postmaster.pid,standby.signal,recovery.signal,postgresql.auto.conf}
        printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$work'" >"$data/postgresql.conf"
        echo 'local all all trust' >"$data/pg_hba.conf"
        as_postgres pg_ctl -D "$data" -w start >log 2>&1 || fail "$(grep -E 'FATAL|PANIC|pg_ctl' log)"
        [ ! -f dump ] || as_postgres psql -f dump >/dev/null 2>&1 || true # the query shows what it has restored
        status=0
        as_postgres psql -Atc 'SELECT n FROM records' || status=$?
        as_postgres pg_ctl -D "$data" -s -m immediate stop
        [ $status = 0 ]
    done
}

mkdir copy
if [ -d "$2" ]; then
    cp -a "$2/." copy
elif tar -tf "$2" >/dev/null 2>&1; then
    tar -xf "$2" -C copy 2>log || fail "$(tail -n 2 log)"
else
    zcat -f <"$2" >dump
fi
"read_$1"
