#!/bin/bash
# Takes the place of virsh. It sends its arguments to libvirt.py, at the address to which the user has logged in.
read -r _ _ host _ <<<"$SSH_CONNECTION"
if exec 3<>"/dev/tcp/$host/${VIRSH_PORT:-16509}" && echo "$*" >&3 && answer=$(cat <&3 2>/dev/null) && [ -n "$answer" ]; then
    [[ $answer == error:* ]] || exec printf '%s\n\n' "$answer"
fi
echo "${answer:-error: failed to connect to the hypervisor}" >&2
exit 1
