# shellcheck shell=bash
# Shared by the scripts that build packages, images and releases in Debian roots.
set -euo pipefail
umask 022
export LC_ALL=C.UTF-8 PATH=$PATH:/usr/sbin:/sbin

declare -A suites=([12]=bookworm [13]=trixie) triplets=([amd64]=x86_64-linux-gnu [arm64]=aarch64-linux-gnu)
# shellcheck disable=SC2034 # for the scripts
architectures=(amd64 arm64) image_debian=13 version=$(cat VERSION)
roots=$(realpath -m "${YOKE_ROOTS:-build/roots}")

step() { echo "$0: $* (at $SECONDS s)"; }

# fail MESSAGE [STATUS]
fail() {
    echo "$0: $1" >&2
    exit "${2-1}"
}

require_host() {
    if [ "$(id -u) $(uname -m)" != '0 x86_64' ] || ! unshare --mount --pid --net --fork true; then
        fail 'needs root on an amd64 host that allows namespaces' 77
    fi
}

require_key() {
    [[ $(openssl pkey -in "$1" -noout -text_pub 2>/dev/null) = ED25519* ]] ||
        fail "$1 is not an Ed25519 private key; restore it, or set IMAGE_KEY"
}

# fetch_compiler ARCH: provides the compiler for that architecture in $roots/gcc/bin, and prints its version.
fetch_compiler() {
    tools/compiler "$roots/gcc" "${triplets[$1]}"
}

# lock FOLDER: reserves it until this script ends.
lock() {
    local descriptor
    exec {descriptor}>"$1.lock"
    flock -n "$descriptor" || fail "another build is using $1; wait until it has finished"
}

# in_root ROOT COMMAND...: its /dev and /run are private, so package scripts cannot reach the host's.
in_root() {
    # shellcheck disable=SC2016 # expanded by the inner shell
    unshare --mount --pid --ipc --uts --net --fork --kill-child sh -ec '
        mount -t proc proc "$0/proc" && mount -t tmpfs -o mode=755 tmpfs "$0/run" && mount -t tmpfs -o mode=755 tmpfs "$0/dev"
        cp -a /dev/null /dev/zero /dev/urandom /dev/fd /dev/stdin /dev/stdout /dev/stderr "$0/dev"
        exec chroot "$0" env -i PATH=/usr/sbin:/usr/bin LC_ALL=C.UTF-8 "$@"' "$@"
}

# bootstrap DEBIAN NAME PACKAGES OPTION...: makes the root $roots/NAME. It is reused only on the same day, so that
# a new image has Debian's security fixes.
bootstrap() {
    local suite=${suites[$1]} folder=$roots/$2 packages=$3 recipe
    shift 3
    mkdir -p "$roots/downloads"
    lock "$folder"
    recipe="$(date +%F) ${YOKE_MIRROR-} $packages $*"
    [ "$recipe" != "$(cat "$folder.recipe" 2>/dev/null)" ] || return 0
    step "installing Debian $suite in $folder"
    rm -rf --one-file-system "$folder" "$folder.recipe"
    # shellcheck disable=SC2016 # expanded by mmdebstrap
    unshare --mount mmdebstrap --quiet --architectures=amd64 --components=main,non-free,non-free-firmware --include="$packages" \
        --dpkgopt=force-unsafe-io --dpkgopt='path-exclude=/usr/share/man/*' --dpkgopt='path-exclude=/usr/share/locale/*' \
        --dpkgopt='path-exclude=/usr/share/doc/*' --dpkgopt='path-include=/usr/share/doc/*/copyright' \
        --skip=essential/unlink --setup-hook='mkdir -p "$1/var/cache/apt/archives"' \
        --setup-hook="sync-in '$roots/downloads' /var/cache/apt/archives" \
        "$@" --customize-hook="sync-out /var/cache/apt/archives '$roots/downloads'" \
        "$suite" "$folder" ${YOKE_MIRROR:+"$YOKE_MIRROR"} </dev/null
    echo "$recipe" >"$folder.recipe"
}
