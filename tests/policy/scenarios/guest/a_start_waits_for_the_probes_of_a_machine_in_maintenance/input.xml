<cib validate-with="pacemaker-3.9" crm_feature_set="3.16.2" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="o-cluster_property_set">
        <nvpair id="o-cluster_property_set-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="F" class="stonith" type="fence_x"/>
      <primitive id="vm" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="vm-meta_attributes">
          <nvpair id="vm-meta_attributes-remote-node" name="remote-node" value="g"/>
          <nvpair id="vm-meta_attributes-maintenance" name="maintenance" value="true"/>
        </meta_attributes>
      </primitive>
      <primitive id="R" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="R" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="R_last_0" operation_key="R_monitor_0" operation="monitor" call-id="69" rc-code="7" op-status="0" interval="0" last-rc-change="1000" transition-key="69:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:7;69:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="R" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="R_last_0" operation_key="R_monitor_0" operation="monitor" call-id="70" rc-code="7" op-status="0" interval="0" last-rc-change="1000" transition-key="70:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" transition-magic="0:7;70:1:7:aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
