<!-- The instances of the clone are groups that are on no node themselves; where their first member goes counts. -->
<cib validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0" have-quorum="1" dc-uuid="alpha">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="o-stonith_enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="alpha" uname="alpha"/>
      <node id="beta" uname="beta"/>
    </nodes>
    <resources>
      <clone id="stacks">
        <meta_attributes id="stacks-m">
          <nvpair id="stacks-m-0" name="clone-max" value="1"/>
        </meta_attributes>
      <group id="stack">
        <meta_attributes id="stack-m">
          <nvpair id="stack-m-0" name="collocated" value="false"/>
        </meta_attributes>
      <primitive id="ip" class="ocf" provider="test" type="Agent">
      </primitive>
      <primitive id="web" class="ocf" provider="test" type="Agent">
      </primitive>
      </group>
      </clone>
      <primitive id="app" class="ocf" provider="test" type="Agent">
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="c" rsc="app" with-rsc="stacks" score="INFINITY"/>
      <rsc_location id="l" rsc="stacks" node="alpha" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="alpha" uname="alpha" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="alpha">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="beta" uname="beta" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="beta">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
