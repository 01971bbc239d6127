package dev.waggle.protocol;

/**
 * {@code POST /waggle/v1/seat/address}: a manager, identified by its certificate, reports its new
 * addresses.
 *
 * @param addr host and port of its cluster port
 * @param raftAddr host and port of its Raft port
 */
public record AddressChange(String addr, String raftAddr) {}
