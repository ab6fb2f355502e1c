<!-- A device lets nodes in, but fencing is switched off: nobody is fenced, and nobody has to be let in. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" crm_feature_set="3.16.1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
    </nodes>
    <resources>
      <primitive id="gate" class="stonith" type="fence_test">
        <meta_attributes id="gate-meta">
          <nvpair id="gate-provides" name="provides" value="unfencing"/>
        </meta_attributes>
      </primitive>
      <primitive id="vm" class="ocf" provider="test" type="Agent">
        <meta_attributes id="vm-meta">
          <nvpair id="vm-remote-node" name="remote-node" value="inside"/>
        </meta_attributes>
      </primitive>
      <primitive id="db" class="ocf" provider="test" type="Agent"/>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="db" node="inside" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
