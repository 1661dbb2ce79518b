/* kernel.h - skips a test that needs a feature which this kernel lacks, as gVisor does. */
#pragma once

enum kernel_feature {
    KERNEL_CPU_CLOCK,
    KERNEL_DROP_COUNTS,
    KERNEL_EMPTY_PACKETS,
    KERNEL_FSUID,
    KERNEL_MULTICAST_ALL,
    KERNEL_NOFOLLOW,
    KERNEL_PEER_CREDENTIALS,
    KERNEL_PIPE_SLOTS,
    KERNEL_RENAME_FLAGS,
    KERNEL_SOCKET_OWNER,
    KERNEL_SUBREAPER,
    KERNEL_TCP_HANGUP,
    KERNEL_UNIX_HANGUP,
    KERNEL_WIPE_ON_FORK,
};

/* Tries the feature. If it is missing, this reports a skip and ends the test. */
void kernel_need(enum kernel_feature feature);
