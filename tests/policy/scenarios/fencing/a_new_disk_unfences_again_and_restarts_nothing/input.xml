<!-- Both nodes were unfenced before the device got its disk. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="o">
        <nvpair id="o-0" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <primitive id="disks" class="stonith" type="fence_scsi">
        <meta_attributes id="disks-m">
          <nvpair id="disks-m-0" name="provides" value="unfencing"/>
        </meta_attributes>
        <instance_attributes id="disks-p">
          <nvpair id="disks-p-0" name="devices" value="/dev/sdb"/>
        </instance_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
        <meta_attributes id="web-m">
          <nvpair id="web-m-0" name="resource-stickiness" value="100"/>
        </meta_attributes>
      </primitive>
      <primitive id="db" class="ocf" provider="test" type="Agent">
        <meta_attributes id="db-m">
          <nvpair id="db-m-0" name="resource-stickiness" value="100"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="alpha">
        <instance_attributes id="s-alpha">
          <nvpair id="s-alpha-0" name="#node-unfenced" value="1700000000"/>
          <nvpair id="s-alpha-1" name="#digests-all" value="disks:fence_scsi:f2317cad3d54cec5d7d7aa7d0bf35cf8,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="alpha">
        <lrm_resources>
          <lrm_resource id="disks" class="stonith" type="fence_scsi">
            <lrm_rsc_op id="disks_start_0" operation_key="disks_start_0" operation="start" transition-key="5:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;5:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="5" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_start_0" operation_key="web_start_0" operation="start" transition-key="6:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;6:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="6" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_monitor_0" operation_key="db_monitor_0" operation="monitor" transition-key="7:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;7:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="7" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="beta">
        <instance_attributes id="s-beta">
          <nvpair id="s-beta-0" name="#node-unfenced" value="1700000000"/>
          <nvpair id="s-beta-1" name="#digests-all" value="disks:fence_scsi:f2317cad3d54cec5d7d7aa7d0bf35cf8,"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="beta">
        <lrm_resources>
          <lrm_resource id="disks" class="stonith" type="fence_scsi">
            <lrm_rsc_op id="disks_monitor_0" operation_key="disks_monitor_0" operation="monitor" transition-key="8:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;8:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="8" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="web" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="web_monitor_0" operation_key="web_monitor_0" operation="monitor" transition-key="9:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:7;9:1:7:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="9" rc-code="7" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="db" class="ocf" provider="test" type="Agent">
            <lrm_rsc_op id="db_start_0" operation_key="db_start_0" operation="start" transition-key="10:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" transition-magic="0:0;10:1:0:xxxxxxxx-xxxx-xxxx-xxxx-xxxxxxxxxxxx" call-id="10" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
