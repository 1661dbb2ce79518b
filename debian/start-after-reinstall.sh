# shellcheck shell=sh
# Removing the package stopped its units. Start those that are enabled, including instances of templates.
if [ "$1" = configure ] && [ -e "/run/$DPKG_MAINTSCRIPT_PACKAGE.reinstalled" ]; then
    systemctl --system daemon-reload || true
    dpkg-query -L "$DPKG_MAINTSCRIPT_PACKAGE" | sed -n 's/@\./@*./; s|.*/systemd/system/\([^/]*\)$|\1|p' |
        while read -r pattern; do
            find /etc/systemd/system -path "*.wants/$pattern" -printf '%f\0'
        done | sort -zu | xargs -0r deb-systemd-invoke start ||
        echo "$DPKG_MAINTSCRIPT_PACKAGE: warning: start failed; see: systemctl status 'yoke-*'" >&2
    rm -f "/run/$DPKG_MAINTSCRIPT_PACKAGE.reinstalled"
fi
