package dev.waggle.dispatch;

/**
 * {@code POST /waggle/v1/seat/address}: a manager, known by the certificate that it shows, is
 * reached at other addresses than before.
 *
 * @param addr host and port of its cluster door
 * @param raftAddr host and port of its Raft door
 */
public record AddressChange(String addr, String raftAddr) {}
