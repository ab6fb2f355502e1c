#!/bin/sh
# Substitutes for the cluster's command-line tools during `systole agent test`. It is called
# through links with the tools' names. It behaves like a cluster with one node, and keeps each
# node attribute in a file.

tool=${0##*/}
attributes=${0%/*}/../attributes
node=${OCF_RESKEY_CRM_meta_on_node:-$(uname -n)}

unsupported() {
    echo "$tool: this call needs a cluster, and systole agent test runs without one" >&2
    exit 102
}

case $tool in
    crm_node)
        case $1 in
            -n | --name | -p | --partition) echo "$node" ;;
            -i | --cluster-id | -q | --quorum) echo 1 ;;
            -l | --list) echo "1 $node member" ;;
            *) unsupported ;;
        esac
        exit 0
        ;;
    attrd_updater)
        short=n:U:v:B:d:s:S:N:l:QDRYApqV
        long=name:,update:,update-both:,delay:,set:,section:,node:,lifetime:,query,delete,refresh
        long=$long,update-delay,all,private,quiet,verbose
        ;;
    crm_attribute | crm_master)
        short=n:v:d:s:N:U:l:t:i:r:p::GDqQV
        long=name:,attr-name:,update:,attr-value:,default:,set-name:,node:,node-uname:,lifetime:
        long=$long,type:,id:,resource:,promotion::,query,get-value,delete,delete-attr,quiet,verbose
        ;;
    *) unsupported ;;
esac

options=$(getopt -n "$tool" -o "$short" -l "$long" -- "$@") || exit 64
eval "set -- $options"

name=
command=query
quiet=
[ "$tool" != crm_master ] || name=master-${OCF_RESOURCE_INSTANCE%:*}
while [ "$1" != -- ]; do
    case $tool:$1 in
        *:-n | *:--name | *:--attr-name) name=$2 && shift ;;
        *:-v | *:--update | *:--attr-value | *:-B | *:--update-both | attrd_updater:-U)
            command=update value=$2 && shift
            ;;
        crm_*:-p | *:--promotion | *:-r | *:--resource)
            name=master-${2:-${OCF_RESOURCE_INSTANCE%:*}} && shift
            ;;
        crm_*:-d | *:--default) default=$2 && shift ;;
        *:-D | *:--delete | *:--delete-attr) command=delete ;;
        *:-R | *:--refresh | *:-Y | *:--update-delay) exit 0 ;;
        crm_*:-q | crm_*:-Q | crm_*:--quiet) quiet=yes ;;
    esac
    shift
done

if [ -z "$name" ]; then
    echo "$tool: the name of an attribute is required" >&2
    exit 64
fi
file=$attributes/$(printf %s "$name" | tr / _)

case $command in
    update) printf '%s\n' "$value" >"$file" ;;
    delete) rm -f "$file" ;;
    query)
        if [ -f "$file" ]; then
            value=$(cat "$file")
        elif [ -n "${default+set}" ]; then
            value=$default
        else
            echo "$tool: the attribute $name is not set" >&2
            exit 105
        fi
        if [ "$tool" = attrd_updater ]; then
            printf 'name="%s" host="%s" value="%s"\n' "$name" "$node" "$value"
        elif [ -n "$quiet" ]; then
            printf '%s\n' "$value"
        else
            printf 'scope=status  name=%s value=%s\n' "$name" "$value"
        fi
        ;;
esac
