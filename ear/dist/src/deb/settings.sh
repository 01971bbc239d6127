# shellcheck shell=bash
settings=/etc/default/waggle

# setting NAME: its value in the settings, which are systemd's and not the shell's.
setting() {
  [ ! -r $settings ] || sed -n "s/^[[:space:]]*$1=[\"']\{0,1\}\([^\"']*[^\"'[:space:]]\).*/\1/p" $settings | tail -n 1
}

data=$(setting WAGGLE_DATA_DIR)
data=${data:-/var/lib/waggle}
