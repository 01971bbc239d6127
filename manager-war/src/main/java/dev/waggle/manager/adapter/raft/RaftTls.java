package dev.waggle.manager.adapter.raft;

import java.net.ServerSocket;
import java.net.Socket;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocket;
import javax.net.ssl.SSLSocket;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.SocketFactory;

/** The sockets of the Raft port: TLS 1.3, both sides show a certificate. */
final class RaftTls {
  private RaftTls() {}

  static SocketFactory sockets(SSLContext context) {
    DefaultSocketFactory factory = new DefaultSocketFactory(context);
    factory.setSocketConfigurator(RaftTls::client);
    factory.setServerSocketConfigurator(RaftTls::server);
    return factory;
  }

  private static void client(Socket socket) {
    ((SSLSocket) socket).setSSLParameters(parameters());
  }

  private static void server(ServerSocket socket) {
    SSLParameters parameters = parameters();
    parameters.setNeedClientAuth(true);
    ((SSLServerSocket) socket).setSSLParameters(parameters);
  }

  private static SSLParameters parameters() {
    SSLParameters parameters = new SSLParameters();
    parameters.setProtocols(new String[] {"TLSv1.3"});
    return parameters;
  }
}
