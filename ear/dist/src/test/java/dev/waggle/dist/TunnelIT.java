package dev.waggle.dist;

import static dev.waggle.dist.Shell.HERE;
import static org.assertj.core.api.Assertions.assertThat;

import java.security.KeyPairGenerator;
import java.security.NoSuchAlgorithmException;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * A CI job's way through the firewall: the playbook's tasks, sshd, nftables, and the lines of
 * guides/ci.md. The manager is a mock, so the client asks for the history in place of a deploy.
 */
class TunnelIT extends Scenes {
  private static final String TOOL =
      Shell.ROOT.resolve("integration-tests/tools/machines").toString();
  private static final String NET = "10.79.7";
  private static final String HEARD = "the mock has heard ci";
  private static final String STATE =
      "find /etc/ssh /etc/passwd /etc/group -type f | sort | xargs md5sum";
  private static final String GITHUB = "/^ *run: |/,/^```/s/^          //p";
  private static final String GITLAB = "/^  script:/,/^```/s/^    - //p";

  /** Logs in with the job's key, but without the job's script. */
  private static final String SSH =
      "ssh -F /dev/null -i ~/ci/key.pem -o BatchMode=yes -o UserKnownHostsFile=~/../known_hosts"
          + " -o ExitOnForwardFailure=yes waggle-tunnel@duct1 ";

  private static final String PLAYBOOK =
      """
      - hosts: all
        gather_facts: false
        any_errors_fatal: true
        vars_files: vars.yml
        tasks:
          - import_tasks: tasks/tunnel-keys.yml
          - setup: {gather_subset: ["!all", "!min", env, user]}
          - set_fact:
              waggle_node:
                {host: duct1, swarm: s1, role: "{{ role | default('manager') }}", has_leader: true, socket: /srv/waggle.sock}
          - script: firewall on 2377 4789 {{ ssh_address }}
            changed_when: false
          - import_tasks: tasks/tunnel.yml
      """;

  private final Shell rig =
      HERE.then("env", "MACHINES_PREFIX=duct", "MACHINES_NET=" + NET)
          .then("MACHINES_SUITE=" + System.getProperty("waggle.dist.suite", "bookworm"));
  private final Shell laptop = rig.then(TOOL, "laptop");
  private final Shell machine = rig.then(TOOL, "run", "1");
  private String untouched = "";

  @BeforeAll
  void boot() throws NoSuchAlgorithmException {
    rig.run("'%1$s' down; '%1$s' up 1", TOOL);
    machine.run(
        "apt-get update -qq; apt-get install -qq -y --no-install-recommends python3 nftables iproute2");
    laptop.run(
        """
        cd; mkdir -p shop waggle .config/waggle/s1 unpacked/client
        tar -xf '%1$s' -C waggle --strip-components=1
        cat >waggle/share/waggle/examples/ansible/tunnel.yml <<'EOF'
        %2$sEOF
        cp -a waggle/. unpacked/client
        mv unpacked/client/bin/waggle{,.real}
        printf '%%s\\n' '#!/bin/sh' 'echo "typed: $* ${WAGGLE_KEY:-}"' 'exec waggle.real stack history shop' |
          install /dev/stdin unpacked/client/bin/waggle
        tar -czf waggle-linux-client-1.tar.gz -C unpacked client
        issue() {
          mkdir -m 700 $1
          printf '%%s\\n' '-----BEGIN PRIVATE KEY-----' $(echo $3 | fold -w 64) '-----END PRIVATE KEY-----' |
            install -m 600 /dev/stdin $1/key.pem
          openssl req -x509 -key $1/key.pem -out $1/cert.pem -subj "/O=s1/OU=$2/CN=$1" "${@:4}"
          cp ca/cert.pem $1/ca.pem
        }
        issue ca swarm-ca %4$s
        signed='-CA ca/cert.pem -CAkey ca/key.pem -addext basicConstraints=CA:FALSE'
        issue node swarm-manager %5$s $signed -addext subjectAltName=IP:127.0.0.1
        issue ci swarm-client %6$s $signed
        issue other swarm-client %7$s $signed
        echo 200 >node/status
        echo '{"Doors": {"Listen": "0.0.0.0:2377"}}' >node/node.json
        scp -r node '%3$s/integration-tests/tools/cluster_port_mock.py' root@duct1:/srv
        """,
        Shell.built("waggle-linux-client-%s-" + Shell.ARCH + ".tar.gz"),
        PLAYBOOK,
        Shell.ROOT,
        newKey(),
        newKey(),
        newKey(),
        newKey());
    startMock();
    untouched = machine.run(STATE);
  }

  @AfterAll
  void powerOff() {
    rig.run("'%s' down", TOOL);
  }

  @Test
  @Order(1)
  void no_option_and_a_wrong_value_change_nothing() {
    play("", true);
    assertThat(play("-e tunnel=on", false)).contains("is no client's certificate");
    assertThat(play("-e tunnel=ci,ci/ca.pem", false)).contains("ca.pem is no client's");

    assertThat(machine.run(STATE)).isEqualTo(untouched);
  }

  @Test
  @Order(2)
  void an_unfit_configuration_of_sshd_changes_nothing() {
    assertThat(refusalAfter("1i Nonsense yes")).contains("Bad configuration option");
    assertThat(refusalAfter("1i PermitRootLogin no")).contains("would lock root out");
    assertThat(refusalAfter("1i AllowUsers admin")).contains("would lock root out");
    assertThat(refusalAfter("/^Include/d")).contains("sshd would ignore");
    assertThat(refusalAfter("1i PubkeyAcceptedAlgorithms ssh-ed25519")).contains("Add ecdsa");
  }

  @Test
  @Order(3)
  void both_jobs_pass_the_firewall_of_a_hardened_machine() {
    machine.run("printf 'AllowUsers root\\nDisableForwarding yes\\n' >>/etc/ssh/sshd_config");
    untouched = machine.run(STATE);

    assertThat(play("-e tunnel=~/ci,other/cert.pem", true)).contains("admits ci, other.");
    type("cd ~/shop", "mkdir -p .waggle", "cp ~/.config/waggle/");
    type("cd", "cp waggle-linux-client-");

    assertThat(laptop.attempt("timeout 3 bash -c ': </dev/tcp/duct1/2377'").status())
        .isEqualTo(124);
    for (String job : new String[] {GITHUB, GITLAB}) {
      assertThat(job(job).output()).contains("typed: stack deploy --keep shop \n", HEARD);
    }
    machine.until("ss -Htn state established sport 22 | wc -l | sed 's/^0$/none/'", "none");
  }

  @Test
  @Order(4)
  void the_account_does_nothing_else() {
    machine.run(
        """
        systemd-run python3 -m http.server 8000 --directory /srv/node
        systemd-run python3 -c 'import os, socket; os.umask(0); s = socket.socket(socket.AF_UNIX); s.bind("/srv/open.sock"); s.listen(); s.accept()'
        """);
    machine.until("ss -Hltx | grep -c ':8000\\|open.sock'", "2");

    for (String use : new String[] {"true", "-tt", "-s sftp", "-A true"}) {
      assertThat(refused(use)).as(use).contains("open failed");
    }
    for (String target : new String[] {"127.0.0.1:8000", NET + ".1:2377"}) {
      assertThat(refused("-W " + target)).contains("administratively prohibited");
    }
    laptop.run(SSH + "-fNM -S ~/open -L 127.0.0.1:9001:/srv/open.sock");
    laptop.attempt("curl --max-time 60 http://127.0.0.1:9001");
    laptop.run(SSH + "-S ~/open -O exit");
    machine.until("journalctl -u ssh", "refused streamlocal port forward");
    assertThat(refused("-N -R 9000:127.0.0.1:9")).contains("remote port forwarding failed");
    assertThat(refused("-N -R /tmp/back.sock:127.0.0.1:9")).contains("forwarding failed");
    assertThat(laptop.attempt(SSH.replace("waggle-tunnel@", "root@") + "true").output())
        .contains("Permission denied");
  }

  @Test
  @Order(5)
  void the_job_skips_a_manager_that_is_off_or_has_another_host_key() {
    laptop.run(
        """
        cd; ssh-keygen -q -t ed25519 -N '' -f wrong
        sed -i -e "1a %s.9 22 127.0.0.1:2377 $(cat wrong.pub)" -e "1a duct1 22 127.0.0.1:2377 $(cat wrong.pub)" shop/.waggle/managers
        """,
        NET);

    assertThat(job(GITHUB).output())
        .containsSubsequence("skipping " + NET + ".9", "Host key verification failed", HEARD);
    type("cd ~/shop", "cp ~/.config/waggle/");
  }

  @Test
  @Order(6)
  void the_job_skips_a_node_that_is_down_or_has_no_leader_but_not_one_that_refuses_the_key() {
    machine.run("echo 503 >/srv/node/status");
    assertThat(unanswered()).contains("status 503");

    machine.run("systemctl stop mock");
    assertThat(unanswered()).contains("curl:");

    machine.run("echo 403 >/srv/node/status");
    startMock();
    assertThat(job(GITHUB).output()).contains(HEARD);
  }

  @Test
  @Order(7)
  void the_script_passes_the_status_on_and_leaves_no_key_behind() {
    String tunnel = "waggle/share/waggle/examples/ci/tunnel shop/.waggle/managers ";
    String key = "cd; mkdir -p tmp; export TMPDIR=~/tmp WAGGLE_KEY=$(tar -cz -C ci . | base64); ";

    assertThat(laptop.attempt(key + tunnel + "sh -c 'exit 3'").status()).isEqualTo(3);
    assertThat(laptop.refusal(key + "WAGGLE_KEY= " + tunnel + "true")).contains("is empty");
    assertThat(laptop.refusal(key + "WAGGLE_KEY=$(cat ci/key.pem) " + tunnel + "true"))
        .contains("does not hold");
    assertThat(laptop.run("ls -A ~/tmp")).isEmpty();
  }

  @Test
  @Order(8)
  void a_later_run_keeps_the_keys() {
    assertThat(play("", true)).contains("changed=0");
    assertThat(job(GITHUB).output()).contains(HEARD);
  }

  @Test
  @Order(9)
  void a_key_that_is_no_longer_named_loses_its_open_tunnel() {
    laptop.run(SSH + "-fNM -S ~/open");

    play("-e tunnel=other", true);

    laptop.until(SSH + "-S ~/open -O check", "No such file");
    assertThat(unanswered()).contains("Permission denied");
  }

  @Test
  @Order(10)
  void off_and_a_demotion_remove_all() {
    for (String end : new String[] {"-e tunnel=off", "-e role=worker"}) {
      play("-e tunnel=ci", true);
      laptop.run(SSH + "-fNM -S ~/open");

      play(end, true);

      laptop.until(SSH + "-S ~/open -O check", "No such file");
      assertThat(machine.run(STATE)).isEqualTo(untouched);
      assertThat(unanswered()).contains("Permission denied");
    }
  }

  /** As "waggle client add" makes it. Unlike one of OpenSSL, it lacks the public half. */
  private static String newKey() throws NoSuchAlgorithmException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
    generator.initialize(256);
    return Base64.getEncoder()
        .encodeToString(generator.generateKeyPair().getPrivate().getEncoded());
  }

  private void startMock() {
    machine.run("systemd-run -G -u mock python3 /srv/cluster_port_mock.py /srv/node");
    machine.until("ss -ltn", ":2377");
  }

  private String refusalAfter(String edit) {
    machine.run("cp /etc/ssh/sshd_config /root; sed -i '%s' /etc/ssh/sshd_config", edit);
    String said = play("-e tunnel=ci", false);
    machine.run("cp /root/sshd_config /etc/ssh");
    assertThat(machine.run(STATE)).isEqualTo(untouched);
    return said;
  }

  private String refused(String use) {
    Shell.Ended ended = laptop.attempt("timeout 120 " + SSH + use);
    assertThat(ended.status()).as("%s: %s", use, ended.output()).isEqualTo(255);
    return ended.output();
  }

  private String unanswered() {
    Shell.Ended ended = job(GITHUB);
    assertThat(ended.output()).contains("no manager answers").doesNotContain("typed:");
    assertThat(ended.status()).isEqualTo(1);
    return ended.output();
  }

  /** Runs the lines that this script of sed finds in the guide. */
  private Shell.Ended job(String lines) {
    return laptop.attempt(
        "cd ~/shop; export TMPDIR=~ WAGGLE_KEY=$(%s); sh -ec \"$(sed -n '%s' '%s')\"",
        line("tar -cz"), lines, Shell.ROOT.resolve("docs/guides/ci.md"));
  }

  private void type(String before, String... beginnings) {
    for (String beginning : beginnings) {
      laptop.run(before + "; " + line(beginning));
    }
  }

  private static String line(String beginning) {
    return HERE.run("grep -F '    $ %s' '%s'", beginning, Shell.ROOT.resolve("docs/guides/ci.md"))
        .substring(2);
  }

  private String play(String options, boolean succeeds) {
    Shell.Ended ended =
        laptop.attempt(
            "cd; ANSIBLE_SSH_ARGS='-o ControlMaster=auto -o ControlPersist=5' ansible-playbook -u root -i duct1, %s %s",
            options, "waggle/share/waggle/examples/ansible/tunnel.yml");
    assertThat(ended.status() == 0).as(ended.output()).isEqualTo(succeeds);
    return ended.output();
  }
}
