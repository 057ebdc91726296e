#!/bin/sh
# Emulates systemd where it does not run: the commands that packages use, and the directives in Millrace's unit.
# Operations that only change files, such as enabling a unit, go to the real systemctl.
set -e
action=
unit=
for word; do
    case $word in
        -*) ;;
        *) [ -n "$action" ] && unit=$word || action=$word ;;
    esac
done
[ "$action" != daemon-reload ] || exit 0
unit=${unit%.service}.service
pid=/run/$unit.pid
value() {
    sed -n "s/^$1=//p" "/usr/lib/systemd/system/$unit"
}
is_active() {
    [ -e "$pid" ] && kill -0 "$(cat "$pid")" 2>/dev/null
}

case $action in
    is-active) is_active ;;
    start)
        ! is_active || exit 0
        [ "$(value ProtectSystem) $(value NoNewPrivileges) $(value Type)" = "full yes exec" ]
        user=$(value User)
        file=$(value EnvironmentFile)
        file=${file#-}
        : > "/run/$unit.log"
        # shellcheck disable=SC2016,SC2046  # expanded by the inner shell; word splitting is intended
        setsid unshare --mount sh -ec '
            for folder in /usr /etc; do
                mount --rbind $folder $folder
                mount -o remount,bind,ro $folder
            done
            cd /
            ulimit -n "$1" 2>/dev/null || ulimit -S -n "$(ulimit -H -n)"
            shift
            exec "$@"' sh "$(value LimitNOFILE)" \
            setpriv --reuid "$user" --regid "$(value Group)" --init-groups --no-new-privs \
            env -i PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin LANG=C.UTF-8 USER="$user" LOGNAME="$user" HOME="$(getent passwd "$user" | cut -d : -f 6)" \
            $([ ! -e "$file" ] || grep -v '^#' "$file") $(value ExecStart) > "/run/$unit.log" 2>&1 < /dev/null &
        echo $! > "$pid" ;;
    stop)
        is_active || exit 0
        kill "$(cat "$pid")"
        while is_active; do
            sleep 0.1
        done ;;
    restart)
        "$0" stop "$unit"
        "$0" start "$unit" ;;
    *) exec systemctl.real "$@" ;;
esac
